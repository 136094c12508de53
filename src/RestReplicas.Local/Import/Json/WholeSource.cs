namespace RestReplicas.Local.Import.Json;

/// <summary>Reads records from one JSON text: an array, a sequence of objects, or an object whose member holds the records, as an array or by id.</summary>
internal sealed class WholeSource : IRecordSource
{
    /// <summary>The value of <c>--records</c> for an object whose own members are the records.</summary>
    private const string Itself = ".";

    /// <summary>The members that our nodes and CouchDB write beside the records of a page.</summary>
    private static readonly string[] BesideRecords = ["next", "count", "countIsExact", "hint", "total_rows", "offset", "update_seq", "bookmark", "warning"];

    private readonly InputFile _file;
    private readonly JsonRecord _record;

    /// <summary>The number of arrays and objects around each record.</summary>
    private readonly int _depth;

    /// <summary>The member of the outermost object that has the records; null if they are not in one member.</summary>
    private readonly string? _member;

    /// <summary>Whether the names of the records are their ids.</summary>
    private readonly bool _isNamed;

    /// <exception cref="UserErrorException">Several members could be the records, or it is not valid JSON.</exception>
    public WholeSource(InputFile file, InputOptions options)
    {
        _file = file;
        using var walker = new JsonWalker(file.Open(), depth: 2);
        var (members, empty) = (new Dictionary<string, Content>(), new List<string>());
        foreach (var value in walker.Walk())
        {
            empty.AddRange(value.IsEmpty ? [value.Member ?? ""] : []);
            var content = value.Bytes.IsEmpty ? null : members.GetValueOrDefault(value.Member ?? "") ?? (members[value.Member ?? ""] = new(value));
            content?.Add(value);
        }

        var others = members.Keys.Except(empty).ToList();
        var isEmptyList = empty.Count > 0 && (others.Count == 0 || (empty.Exists(name => name is "items" or "rows" or "docs") && others.TrueForAll(BesideRecords.Contains)));
        var member = walker.IsArray ? "" : walker.Roots > 1 ? null : options.Records ?? (isEmptyList ? empty[0] : Choose(members));
        var records = member is null ? null : members.GetValueOrDefault(member);
        (_depth, Count, var what) = member switch
        {
            _ when walker.IsArray => (1, records?.Count ?? 0, "a JSON array"),
            null when walker.Roots > 1 => (0, walker.Roots, "JSON objects, one after the other"),
            not null when empty.Contains(member) => (2, 0, "an empty JSON list"),
            null => (0, 1, "a JSON object" + (members.Count > 1 && members.Values.All(m => m.IsNamed) ? " (--records . takes its members as documents)" : "")),
            Itself => (1, members.Count, "a JSON object of documents by their ids"),
            _ when records is { IsOpened: true } => (2, records.Count, $"'{Printable.Of(member)}' in a JSON object{(records.IsNamed ? ", documents by their ids" : "")}"),
            _ => throw new UserErrorException($"--records {member}: it has no records there. It has: {string.Join(", ", members.Keys.Select(Printable.Of))}."),
        };
        _member = _depth == 2 ? member : null;
        _isNamed = options.Id is null && (member == Itself || records?.IsNamed == true);
        var envelope = _isNamed ? null : records?.Envelope;
        _record = new(options.Id, envelope);
        Description = $"{what}{(envelope == Envelope.Export ? ", written by 'export'" : "")}, {Count} records";
    }

    public string Description { get; }

    public long Count { get; }

    public IEnumerable<InputEntry> Read()
    {
        using var walker = new JsonWalker(_file.Open(), _depth);
        foreach (var value in walker.Walk().Where(v => v.Depth == _depth && (_member is null || v.Member == _member)))
        {
            yield return _record.Read(value.Line, value.Bytes, _isNamed ? value.Name ?? value.Member : null);
        }
    }

    /// <returns>The member that has the records; null if the object is a document itself.</returns>
    private static string? Choose(Dictionary<string, Content> members)
    {
        var areAll = members.Values.All(m => m.AreObjects);
        var possible = members.Where(m => m.Value.AreObjects && (areAll || !m.Value.IsNamed)).ToList();
        return possible.Count == 0 ? null
            : possible.Count == 1 && (areAll || possible[0].Value.Envelope is not null) ? possible[0].Key
            : throw new UserErrorException($"it is one JSON object with {members.Count} members. Which of them has the records?"
                + string.Concat(possible.Take(5).Select(m => $"\n  --records {Printable.Of(m.Key)}  has {m.Value.Count}")));
    }

    /// <summary>The content of a member of the outermost object, or of the outermost array.</summary>
    private sealed class Content(WalkedValue first)
    {
        public long Count { get; private set; }

        /// <summary>Whether the member is itself an array or an object.</summary>
        public bool IsOpened => first.Depth > 1;

        public bool IsNamed { get; } = first.Name is not null;

        public bool AreObjects { get; private set; } = first.Depth > 1;

        public Envelope? Envelope { get; private set; } = Envelope.Recognise(first.Bytes);

        public void Add(WalkedValue value)
        {
            Count++;
            AreObjects &= value.IsObject;
            Envelope = Envelope?.Fits(value.Bytes) == true ? Envelope : null;
        }
    }
}
