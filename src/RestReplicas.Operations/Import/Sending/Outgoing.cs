using RestReplicas.Client;
using RestReplicas.Model.Json;

namespace RestReplicas.Operations.Import.Sending;

/// <summary>A document on its way into the cluster.</summary>
/// <param name="File">The input file.</param>
/// <param name="Body">Empty: the document is to be deleted.</param>
/// <param name="ExpiresAt">The time when the document expires; null if never.</param>
/// <param name="Version">The stored version to replace; null to write the document only if none is stored.</param>
internal sealed record Outgoing(
    string File,
    long Line,
    string Collection,
    string Id,
    ReadOnlyMemory<byte> Body,
    DateTimeOffset? ExpiresAt = null,
    string? Version = null)
{
    public (string Collection, string Id) Key => (Collection, Id);

    /// <summary>Whether the input says nothing about expiry, so that a stored document keeps its own.</summary>
    public bool KeepsExpiry { get; init; }

    /// <summary>Whether an earlier record of the input has the same id.</summary>
    public bool RepeatsId { get; init; }

    /// <summary>Returns the write that replaces a stored document.</summary>
    public Outgoing Replacing(Document<ReadOnlyMemory<byte>> stored) =>
        this with { Version = stored.Version, ExpiresAt = KeepsExpiry ? stored.ExpiresAt : ExpiresAt };

    /// <summary>Returns the write for an id that has no document.</summary>
    public Outgoing AsNew() => this with { Version = null, ExpiresAt = KeepsExpiry ? null : ExpiresAt };

    public bool IsEqualTo(Document<ReadOnlyMemory<byte>> stored)
    {
        if (Body.IsEmpty || (!KeepsExpiry && stored.ExpiresAt?.ToUnixTimeMilliseconds() != ExpiresAt?.ToUnixTimeMilliseconds()))
        {
            return false;
        }

        return JsonEquality.AreEqual(stored.Value.Span, Body.Span);
    }
}
