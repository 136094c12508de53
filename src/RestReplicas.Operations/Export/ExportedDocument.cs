using RestReplicas.Operations.Definitions;

namespace RestReplicas.Operations.Export;

/// <param name="Body">Null if the document was deleted.</param>
/// <param name="UpdatedAt">The time when the document was written.</param>
/// <param name="ExpiresAt">The time when the document expires; null if never.</param>
internal sealed record ExportedDocument(
    string Collection, string Id, byte[]? Body, DateTimeOffset UpdatedAt = default, DateTimeOffset? ExpiresAt = null);

internal sealed record ExportedDefinition(string Collection, Definition Definition);
