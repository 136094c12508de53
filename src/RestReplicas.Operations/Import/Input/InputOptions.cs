using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.Operations.Import.Input;

/// <summary>The user's options for the input, as <see cref="ImportCommand"/> describes them. Null or empty ones are detected.</summary>
internal sealed record InputOptions
{
    public string? Encoding { get; init; }

    public char? Separator { get; init; }

    public string? Sheet { get; init; }

    public long? Header { get; init; }

    public IReadOnlyList<string>? Columns { get; init; }

    /// <summary>The numbers of the lines to skip; null without --skip.</summary>
    public IReadOnlySet<long>? Skip { get; init; }

    public IReadOnlySet<string> Missing { get; init; } = new HashSet<string>();

    /// <summary>Reads ambiguous dates, such as 01/02/2024.</summary>
    public CellReader? Dates { get; init; }

    /// <summary>Reads ambiguous numbers, such as 1.234.</summary>
    public CellReader? Decimal { get; init; }

    public IReadOnlyDictionary<string, ColumnKind> Types { get; init; } = new Dictionary<string, ColumnKind>();

    public bool AllowShortLines { get; init; }

    public string? Id { get; init; }

    public string? Records { get; init; }
}
