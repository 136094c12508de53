namespace RestReplicas.CommandLine;

/// <summary>Handles the signals that end a command, until it is disposed: Ctrl-C, a closed terminal, and <c>kill</c>.</summary>
internal sealed class EndingSignals(Action<PosixSignalContext> handle) : IDisposable
{
    private static readonly PosixSignal[] Signals = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP, PosixSignal.SIGQUIT];

    private readonly List<PosixSignalRegistration> _registrations =
        [.. Signals.Select(signal => PosixSignalRegistration.Create(signal, handle))];

    public void Dispose() => _registrations.ForEach(registration => registration.Dispose());
}
