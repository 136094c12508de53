namespace RestReplicas.Model.Values;

/// <summary>
/// The path of a value in a document: names separated by dots, as in <c>customer.country</c>. In an array, a whole number is a zero-based
/// position. A backslash escapes a special character: <c>a\.b</c> is one name. After one name, <c>[]</c> leads to each element of an
/// array: <c>tags[]</c>, <c>lines[].sku</c>. A path that begins with a dot leads to the document's id, version, time of change or author.
/// </summary>
public sealed partial class FieldPath : IEquatable<FieldPath>
{
    /// <summary>Maximum length in characters, including backslashes.</summary>
    public const int MaxLength = 256;

    private const string Special = @"\.[],-";
    private const string EachMark = "[]";
    private const string FoldedMark = "[folded]";

    private const string NameRule =
        @"An element of an array is written lines.0.sku. A bracket in a name is escaped with a backslash: \[. "
        + "Control characters are not allowed.";

    private const string RuleOfJsonFilters = """An operator is written {"total": {"$gt": 10}}.""";

    public static readonly FieldPath Id = new(".id");
    public static readonly FieldPath Version = new(".version");
    public static readonly FieldPath UpdatedAt = new(".updatedAt");
    public static readonly FieldPath UpdatedBy = new(".updatedBy");

    /// <summary>Whether the document fits the schema of its collection. Only filters take it, so <see cref="Parse"/> does not.</summary>
    public static readonly FieldPath Valid = new(".valid");

    /// <summary>The path without names, which leads from an element of an array to that element.</summary>
    public static readonly FieldPath Element = Of();

    private readonly Step[] _steps = [];

    private FieldPath(string metadata)
    {
        Text = metadata;
        IsMetadata = true;
    }

    private FieldPath(IReadOnlyList<string> names, int? arrayAt, bool isFolded = false)
    {
        Names = names;
        ArrayAt = arrayAt;
        IsFolded = isFolded;
        var parts = names.Select((name, i) => Escape(name) + (i + 1 == arrayAt ? EachMark : ""));
        Text = string.Join('.', parts) + (isFolded ? FoldedMark : "");
        _steps = [.. names.Select(name => new Step(Encoding.UTF8.GetBytes(name), IndexOf(name)))];
    }

    public IReadOnlyList<string> Names { get; } = [];

    /// <summary>Whether the value is not in the document's body, as its id is not.</summary>
    public bool IsMetadata { get; }

    /// <summary>The number of names before <c>[]</c>; null if the path has none.</summary>
    public int? ArrayAt { get; }

    /// <summary>Whether the path leads to each element of an array. Another value counts as an array with this one element.</summary>
    public bool IsEach => ArrayAt is not null;

    public bool EndsWithEach => ArrayAt == Names.Count;

    /// <summary>Whether a text is sorted by its folded form (<see cref="FoldedText"/>).</summary>
    public bool IsFolded { get; }

    /// <summary>The same names without brackets.</summary>
    public FieldPath Plain => IsEach || IsFolded ? field ??= Of(Names) : this;

    /// <summary>The part before <c>[]</c>, which the path must have.</summary>
    public FieldPath Array => field ??= Of([.. Names.Take(ArrayAt!.Value)]);

    /// <summary>The part after <c>[]</c>, which the path must have.</summary>
    public FieldPath InElement => field ??= Of([.. Names.Skip(ArrayAt!.Value)]);

    /// <summary>The canonical text of the path. Equal paths have equal text.</summary>
    public string Text { get; }

    /// <summary>Returns null if the text is not a valid path; <paramref name="error"/> says why.</summary>
    public static FieldPath? Parse(ReadOnlySpan<char> text, out string error) =>
        IsFitForRequest(text, out error) ? ParseNames(text, keepsBrackets: true, out error) : null;

    /// <summary>Like <see cref="Parse"/>, for filters that look into all arrays anyway.</summary>
    public static FieldPath? ParseWithoutBrackets(ReadOnlySpan<char> text, out string error) =>
        IsFitForRequest(text, out error) ? ParseNames(text, keepsBrackets: false, out error) : null;

    /// <summary>Like <see cref="Parse"/>, for sorts and indexes, whose paths can end with <c>[folded]</c>.</summary>
    public static FieldPath? ParseSorted(ReadOnlySpan<char> text, out string error) =>
        IsFitForRequest(text, out error) ? ParseAnyLength(text, out error) : null;

    /// <summary>Like <see cref="ParseSorted"/>, for <see cref="Text"/>, which may have more backslashes than what a client wrote.</summary>
    public static FieldPath? ParseAnyLength(ReadOnlySpan<char> text, out string error)
    {
        if (!text.EndsWith(FoldedMark))
        {
            return ParseNames(text, keepsBrackets: true, out error);
        }

        if (ParseNames(text[..^FoldedMark.Length], keepsBrackets: true, out error) is not { } path)
        {
            return null;
        }

        error = "[folded] follows the path of a single string in the document: name[folded].";
        return path.IsEach || path.IsMetadata ? null : new(path.Names, arrayAt: null, isFolded: true);
    }

    /// <summary>Splits at commas that are not escaped with a backslash.</summary>
    public static IReadOnlyList<string> SplitList(string paths) => Split(paths, ',');

    /// <summary>Splits at dots that are not escaped with a backslash. The parts keep their backslashes.</summary>
    public static IReadOnlyList<string> SplitNames(string path) => Split(path, '.');

    /// <summary>Removes each backslash before an ordinary character.</summary>
    internal static string WithoutNeedlessEscapes(string path) =>
        Escaped().Replace(path, escape => escape.ValueSpan[1..].ContainsAny($"{Special}$") ? escape.Value : escape.Value[1..]);

    private static bool IsFitForRequest(ReadOnlySpan<char> text, out string error)
    {
        if (text.Length > MaxLength)
        {
            error = $"A path has at most {MaxLength} characters.";
            return false;
        }

        error = @"In a path, a backslash escapes only \ . [ ] , - and $. A backslash in a name is written twice: CORP\\bob, "
            + @"or CORP\\\\bob in JSON.";
        return !text.Contains('\\') || text.SequenceEqual(WithoutNeedlessEscapes(text.ToString()));
    }

    private static FieldPath? ParseNames(ReadOnlySpan<char> text, bool keepsBrackets, out string error)
    {
        if (text is ['.', ..])
        {
            error = @"A path that begins with a dot is .id, .version, .updatedAt or .updatedBy. A dot inside a name is written \.";
            return text switch { ".id" => Id, ".version" => Version, ".updatedAt" => UpdatedAt, ".updatedBy" => UpdatedBy, _ => null };
        }

        var parts = Split(text.ToString(), '.');
        var names = parts.ConvertAll(part => part.EndsWith(EachMark, StringComparison.Ordinal) ? part[..^EachMark.Length] : part);
        var arrays = Enumerable.Range(1, names.Count).Where(count => keepsBrackets && names[count - 1] != parts[count - 1]).ToList();
        error = names switch
        {
            _ when names.Contains("") => @"A path is names separated by dots: customer.country. A dot inside a name is written \.",
            _ when !names.TrueForAll(Name().IsMatch) => keepsBrackets ? NameRule : $"{RuleOfJsonFilters} {NameRule}",
            _ when arrays.Count > 1 => "A path has [] only once. A filter in JSON, sent to _find, looks into any number of arrays.",
            _ => "",
        };
        return error.Length > 0 ? null : new(names.ConvertAll(name => Escaped().Replace(name, "$1")), arrays is [var only] ? only : null);
    }

    private static List<string> Split(string text, char separator)
    {
        var parts = new List<string>();
        var start = 0;
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] == '\\')
            {
                i++;
            }
            else if (text[i] == separator)
            {
                parts.Add(text[start..i]);
                start = i + 1;
            }
        }

        return [.. parts, text[start..]];
    }

    public static FieldPath Of(params IReadOnlyList<string> names) => new(names, arrayAt: null);

    /// <summary>Returns the path with <c>[]</c> after so many of its names.</summary>
    public FieldPath WithArrayAt(int names) => new(Names, names);

    /// <summary>One of the names, in UTF-8.</summary>
    public ReadOnlySpan<byte> NameAt(int step) => _steps[step].Name;

    /// <summary>The position in an array that one of the names stands for; null if it is no number.</summary>
    public int? PositionAt(int step) => _steps[step].Index;

    public bool Equals(FieldPath? other) => other is not null && Text == other.Text;

    public override bool Equals(object? obj) => Equals(obj as FieldPath);

    public override int GetHashCode() => Text.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => Text;

    /// <summary>Parses a name as an index of an array. Returns null unless it is a number without leading zeros.</summary>
    internal static int? IndexOf(string name) =>
        int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
        && index.ToString(CultureInfo.InvariantCulture) == name
            ? index
            : null;

    private static string Escape(string name) =>
        string.Concat(name.Select(c => Special.Contains(c, StringComparison.Ordinal) ? $"\\{c}" : c.ToString()));

    [GeneratedRegex(@"^(\\\P{Cc}|[^\\\[\]\p{Cc}])+\z")]
    private static partial Regex Name();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escaped();

    private readonly record struct Step(byte[] Name, int? Index);
}
