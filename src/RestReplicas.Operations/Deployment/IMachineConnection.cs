namespace RestReplicas.Operations.Deployment;

/// <summary>The connection to the session on one machine. Disposing it ends the session. Tests replace it with a model.</summary>
internal interface IMachineConnection : IDisposable
{
    /// <summary>The last line that was no message. It says why a connection has ended.</summary>
    string LastLine { get; }

    /// <summary>Whether the connection could not be made, or was lost.</summary>
    bool HasFailed { get; }

    /// <summary>Returns the next message; null if the connection has ended.</summary>
    Task<(string Kind, string Text)?> Receive(CancellationToken stop);

    /// <summary>Reports no failure, because <see cref="Receive"/> does.</summary>
    Task Send(ReadOnlyMemory<byte> bytes, CancellationToken stop);

    Task SendLine(string text, CancellationToken stop) => Send(Encoding.UTF8.GetBytes(text + "\n"), stop);
}
