namespace RestReplicas.Api.Http;

/// <summary>A feature of a connection.</summary>
/// <param name="Closed">Canceled when the client has left, or has only closed its sending half. TCP does not tell which.</param>
public sealed record ClientInput(CancellationToken Closed);
