using System.Diagnostics.CodeAnalysis;

namespace RestReplicas.Model.Schemas;

/// <summary>A reason why a schema is refused, or why a document does not fit a schema.</summary>
/// <param name="Pointer">The place in the schema or in the document, as a URI fragment (RFC 6901 §6): <c>#/nights/0</c>.</param>
/// <param name="Detail">One or two sentences for people.</param>
[SuppressMessage("Naming", "CA1720", Justification = "RFC 9457 calls the member pointer.")]
public sealed record SchemaError(string Pointer, string Detail);
