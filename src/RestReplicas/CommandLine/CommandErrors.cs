using RestReplicas.Common.Credentials;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.CommandLine;

/// <summary>Turns the errors of a command into a message and an exit code.</summary>
internal static class CommandErrors
{
    /// <summary>
    /// Waits for a command that uses a node's settings, files or ports, and explains their errors. Returns the exit code.
    /// </summary>
    /// <param name="fail">Prints an error, and returns the exit code; by default, <see cref="Fail"/>.</param>
    public static int Explain(Func<Task<int>> command, Func<string, int>? fail = null)
    {
        try
        {
            return command().GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            return 0; // a node was asked to stop while it was still starting
        }
        catch (Exception e) when (StartupErrors.Explain(e) is { } sentences)
        {
            return (fail ?? Fail)(SecretText.Hide(sentences));
        }
    }

    /// <summary>Prints an error, and returns its exit code.</summary>
    public static int Fail(string message)
    {
        Console.Error.WriteLine(Printable.Lines(SecretText.Hide(message)));
        return 1;
    }
}
