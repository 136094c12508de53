using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.Operations.Import.Json;

/// <summary>
/// Reads records from one JSON text: an array, a sequence of objects, or an object whose member holds the records, as an array or by id.
/// </summary>
internal sealed class WholeSource : IRecordSource
{
    /// <summary>The members that our nodes and CouchDB write beside the records of a page.</summary>
    private static readonly string[] BesideRecords =
        ["next", "count", "countIsExact", "hint", "total_rows", "offset", "update_seq", "bookmark", "warning"];

    private readonly InputFile _file;
    private readonly JsonRecord _record;

    /// <summary>The number of arrays and objects around each record.</summary>
    private readonly int _depth;

    /// <summary>The member of the outermost object that has the records; null if they are not in one member.</summary>
    private readonly string? _member;

    /// <summary>The path to the object that has <see cref="_member"/>.</summary>
    private readonly IReadOnlyList<string> _outer = [];

    /// <summary>Whether the names of the records are their ids.</summary>
    private readonly bool _isNamed;

    /// <exception cref="UserErrorException">Several members could be the records, or it is not valid JSON.</exception>
    public WholeSource(InputFile file, InputOptions options)
    {
        _file = file;
        if (FindNestedRecords(options.Records) is { } path)
        {
            _outer = [.. path.SkipLast(1)];
            options = options with { Records = path[^1] };
        }

        using var walker = new JsonWalker(file.Open(), depth: 2, _outer);
        var (members, empty) = Survey(walker);
        var member = FindMember(walker, options, members, empty);
        var records = member is null ? null : members.GetValueOrDefault(member);
        var form = member switch
        {
            _ when walker.IsArray => new Form(1, records?.Count ?? 0, "a JSON array"),
            null when walker.Roots > 1 => new Form(0, walker.Roots, "JSON objects, one after the other"),
            not null when empty.Contains(member) => new Form(2, 0, "an empty JSON list"),
            null => new Form(0, 1, "a JSON object"),
            RecordsAdvice.Itself => new Form(1, members.Count, "a JSON object of documents by their ids"),
            _ when records is { IsOpened: true, IsNamed: true } =>
                new Form(2, records.Count, $"'{Printable.Of(member)}' in a JSON object, documents by their ids"),
            _ when records is { IsOpened: true } => new Form(2, records.Count, $"'{Printable.Of(member)}' in a JSON object"),
            _ => throw new UserErrorException(
                $"--records {member}: it has no records there. It has: {string.Join(", ", members.Keys.Select(Printable.Of))}."),
        };
        _depth = form.Depth;
        _member = _depth == 2 ? member : null;
        _isNamed = options.Id is null && (member == RecordsAdvice.Itself || records?.IsNamed == true);
        var content = _depth == 0 ? SurveyRoots() : records;
        var envelope = _isNamed ? null : content?.Envelope;
        _record = new(options, envelope);
        var nulls = _depth > 0 ? records?.Nulls ?? 0 : 0;
        Count = form.Count - nulls;
        Description = $"{form.Description}{(envelope == Envelope.Export ? ", written by 'export'" : "")}, {Count} records"
            + (nulls > 0 ? $", and {nulls} null values that are left out" : "");
        if (walker.IsArray || walker.Roots > 1)
        {
            RecordsAdvice.RefuseOption(options);
        }
        else if (Count == 1 && options.Records is null && envelope is null)
        {
            RecordsAdvice.CheckSingleDocument(file, _member);
        }
    }

    public string Description { get; }

    public long Count { get; }

    public IEnumerable<InputEntry> Read()
    {
        using var walker = new JsonWalker(_file.Open(), _depth, _outer);
        foreach (var value in walker.Walk().Where(v => v.Depth == _depth && (_member is null || v.Member == _member)))
        {
            // Firebase writes null for each number that is not a key.
            var isGap = value.IsNull && (walker.IsArray || _member is not null);
            if (!isGap)
            {
                yield return _record.Read(value.Line, value.Bytes, _isNamed ? value.Name ?? value.Member : null);
            }
        }
    }

    public bool MayHaveHadOtherId(InputEntry.Document document) => _record.MayHaveHadOtherId(document, _isNamed);

    /// <summary>Returns the path that <c>--records</c> names; null if the file lacks it, or has a field with the whole name.</summary>
    private IReadOnlyList<string>? FindNestedRecords(string? stated) =>
        NestedField.Parse(stated) is { } path && !Has([stated!]) && Has(path) ? path : null;

    /// <summary>Whether the file is one object, and has a value at the path.</summary>
    private bool Has(IReadOnlyList<string> path)
    {
        using var walker = new JsonWalker(_file.Open(), depth: 1, path);
        _ = walker.Walk().LongCount();
        return walker is { Texts: 1, Roots: > 0 };
    }

    /// <summary>Reads the outermost values, where they are the records themselves.</summary>
    private Content? SurveyRoots()
    {
        using var walker = new JsonWalker(_file.Open(), depth: 0);
        Content? roots = null;
        foreach (var value in walker.Walk())
        {
            roots ??= new Content(value);
            roots.Add(value);
        }

        return roots;
    }

    /// <summary>Reads the whole text. The outermost array counts as a member with an empty name.</summary>
    /// <returns>The members that have values, and the names of those that are empty or null.</returns>
    private static (Dictionary<string, Content> Members, List<string> Empty) Survey(JsonWalker walker)
    {
        var members = new Dictionary<string, Content>();
        var empty = new List<string>();
        foreach (var value in walker.Walk())
        {
            var name = value.Member ?? "";
            if (value.IsEmpty)
            {
                empty.Add(name);
            }

            if (value.Bytes.IsEmpty)
            {
                continue;
            }

            if (!members.TryGetValue(name, out var content))
            {
                content = new Content(value);
                members[name] = content;
            }

            content.Add(value);
        }

        return (members, empty);
    }

    /// <returns>The member that has the records; null if the outermost objects are documents themselves.</returns>
    private static string? FindMember(JsonWalker walker, InputOptions options, Dictionary<string, Content> members, List<string> empty)
    {
        if (walker.IsArray)
        {
            return "";
        }

        if (walker.Roots > 1)
        {
            return null;
        }

        if (options.Records is { } stated)
        {
            return stated == RecordsAdvice.None ? null : stated;
        }

        var others = members.Keys.Except(empty).ToList();
        var isEmptyPage = empty.Exists(name => name is "items" or "rows" or "docs") && others.TrueForAll(BesideRecords.Contains);
        var isEmptyList = empty.Count > 0 && (others.Count == 0 || isEmptyPage);
        return isEmptyList ? empty[0] : Choose(members);
    }

    /// <returns>The member that has the records; null if the object is a document itself.</returns>
    private static string? Choose(Dictionary<string, Content> members)
    {
        var areAll = members.Values.All(m => m.AreObjects);
        var possible = members.Where(m => m.Value.AreObjects && (areAll || !m.Value.IsNamed)).ToList();
        if (possible.Count == 0)
        {
            return null;
        }

        if (possible is [var only] && (areAll || only.Value.Envelope is not null))
        {
            return only.Key;
        }

        throw RecordsAdvice.Ask(possible.Select(member => (member.Key, member.Value.Count)));
    }

    /// <summary>Where the records are in the text, how many there are, and how that is described to the user.</summary>
    private readonly record struct Form(int Depth, long Count, string Description);

    /// <summary>The content of a member of the outermost object, of the outermost array, or of the whole text.</summary>
    private sealed class Content(WalkedValue first)
    {
        public long Count { get; private set; }

        public long Nulls { get; private set; }

        /// <summary>Whether the member is itself an array or an object.</summary>
        public bool IsOpened { get; } = first.Depth > 1;

        public bool IsNamed { get; } = first.Name is not null;

        public bool AreObjects { get; private set; } = first.Depth > 1;

        public Envelope? Envelope { get; private set; } = Envelope.Recognise(first.Bytes);

        public void Add(WalkedValue value)
        {
            Count++;
            Nulls += value.IsNull && (IsOpened || value.Member is null) ? 1 : 0;
            AreObjects &= value.IsObject;
            Envelope = Envelope?.Fits(value.Bytes) == true ? Envelope : null;
        }
    }
}
