namespace RestReplicas.Operations.Common;

/// <summary>
/// Writes messages to a log, and drops those that cannot be written: a full disk must not stop the work that they report.
/// </summary>
internal sealed class MessageWriter(TextWriter log) : TextWriter
{
    /// <summary>The last error that lost a message; null if none was lost.</summary>
    public IOException? Fault { get; private set; }

    public override Encoding Encoding => log.Encoding;

    public override void Write(char value) => Write($"{value}");

    public override void Write(string? value)
    {
        try
        {
            log.Write(value);
        }
        catch (IOException fault)
        {
            Fault = fault;
        }
    }
}
