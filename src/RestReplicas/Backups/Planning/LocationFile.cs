namespace RestReplicas.Backups.Planning;

/// <summary>A file in the location of the backups (<c>Backups:To</c>). <see cref="object.ToString"/> returns its name there.</summary>
internal abstract record LocationFile
{
    /// <summary>The format of times in the names of log files and records.</summary>
    private const string PreciseFormat = "yyyyMMdd'T'HHmmssfff'Z'";

    public static implicit operator string(LocationFile file) => file.ToString();

    protected static string Format(DateTime time, string format = PreciseFormat) => time.ToString(format, CultureInfo.InvariantCulture);

    protected static DateTime? ParseTime(string text, string format = PreciseFormat)
    {
        const DateTimeStyles Utc = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        return DateTime.TryParseExact(text, format, CultureInfo.InvariantCulture, Utc, out var time) ? time : null;
    }

    protected static long? ParseNumber(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    protected static Position? ParsePosition(string text) => Position.TryParse(text, out var position) ? position : null;

    protected static ClusterId? ParseId(string text) => Guid.TryParseExact(text, "N", out var id) ? new ClusterId(id) : null;
}
