using RestReplicas.Operations.Import.Cells;

namespace RestReplicas.Operations.Import.Tables;

/// <summary>Collects the properties of all cells of a column, so that its kind does not depend on the first cell alone.</summary>
internal sealed class ColumnSurvey(string name)
{
    private const int MaxLastText = 24;
    private const double Rounding = 0.001;

    private readonly byte[] _lastText = new byte[MaxLastText];
    private long _names;
    private double _last;
    private double _sumBefore;

    public string Name { get; set; } = name;

    public IReadOnlyList<Candidate> Candidates { get; } = [.. Enum.GetValues<ColumnKind>().Select(kind => new Candidate(kind))];

    /// <summary>Cells like <c>n/a</c>. In a column of texts, they are texts; in others, they have no value.</summary>
    public Candidate Missing { get; } = new(ColumnKind.Text);

    /// <summary>The number of cells that are not empty.</summary>
    public long Count { get; private set; }

    /// <summary>The line of the last cell that is not empty.</summary>
    public long LastLine { get; private set; }

    /// <summary>The beginning of the last cell that is not empty.</summary>
    public string LastText => Encoding.UTF8.GetString(_lastText);

    /// <summary>Whether every number could stand for a date from 1921 to 2059.</summary>
    public bool AreDays { get; private set; } = true;

    /// <summary>
    /// Whether the last number is the sum of those before it, except for rounding. 1, 2, 3 does not count: these are line numbers.
    /// </summary>
    public bool EndsWithSum
    {
        get
        {
            var count = this[ColumnKind.Number].Count;
            return count > 2 && _last != 0 && _last != count && Math.Abs(_last - _sumBefore) <= Math.Abs(_last) * Rounding;
        }
    }

    public Candidate this[ColumnKind kind] => Candidates[(int)kind];

    /// <summary>The kind of most cells, or text.</summary>
    public ColumnKind Likeliest => Candidates.FirstOrDefault(c => c.Count * 2 > Count - Missing.Count)?.Kind ?? ColumnKind.Text;

    /// <summary>Whether the workbook formats most cells explicitly as text.</summary>
    public bool IsText => _names * 2 > Count - Missing.Count;

    /// <param name="cell">Without spaces around it, and not empty.</param>
    /// <param name="kind">The kind according to the workbook.</param>
    public void Add(ReadOnlySpan<byte> cell, long line, ColumnKind? kind)
    {
        Count++;
        LastLine = line;
        _lastText.AsSpan().Clear();
        cell[..Math.Min(cell.Length, MaxLastText)].CopyTo(_lastText);
        if (Column.NoValue.Contains(cell))
        {
            Missing.Add(cell, line);
            return;
        }

        if (kind is { } certain and > ColumnKind.Text)
        {
            this[certain].Add(cell, line, isCertain: true);
            if (certain == ColumnKind.Number)
            {
                AddNumber(cell);
            }

            return;
        }

        _names += kind == ColumnKind.Text ? 1 : 0;
        TryReaders(cell, line);
    }

    /// <summary>Adds a cell to the kinds whose readers can read it, or else to the texts.</summary>
    private void TryReaders(ReadOnlySpan<byte> cell, long line)
    {
        Span<byte> json = stackalloc byte[CellReader.MaxLength];
        var length = this[ColumnKind.Number].Read(cell, line, json);
        if (length > 0)
        {
            AddNumber(json[..length]);
            return;
        }

        var isBoolean = this[ColumnKind.Boolean].Read(cell, line, json) > 0;
        var isDate = this[ColumnKind.Date].Read(cell, line, json) > 0;
        if (!isBoolean && !isDate)
        {
            this[ColumnKind.Text].Add(cell, line);
        }
    }

    private void AddNumber(ReadOnlySpan<byte> json)
    {
        var value = double.Parse(json, CultureInfo.InvariantCulture);
        AreDays = AreDays && DateReader.DayOf(value) is { Year: > 1920 and < 2060 };
        _sumBefore += _last;
        _last = value;
    }
}
