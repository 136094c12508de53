using RestReplicas.Api.Errors;
using RestReplicas.Documents;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.Consistency;

/// <summary>A valid write request: how to propose it, and how to respond.</summary>
public abstract record WriteRequest(WriteConditions Conditions)
{
    /// <summary>Whether the write is computed from stored documents, and so has to wait for other patches of them.</summary>
    public virtual bool HasPatches => false;

    /// <summary>Whether the request's one entry changes many documents.</summary>
    public virtual CommandKind Kind => CommandKind.Plain;

    /// <summary>Whether a part of the request may have been written although the rest was refused.</summary>
    public virtual bool MayHaveWritten => false;

    /// <summary>Proposes the write on this node. Returns <see cref="WriteResult.NotLeader"/> immediately if it does not lead.</summary>
    /// <param name="reserve">Reserves memory for the documents that are computed.</param>
    public abstract ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve);

    /// <summary>Completes the response to a write that was committed, or accepted (202).</summary>
    public abstract WriteResponse Answer(WriteResponse result);

    /// <summary>Returns the response if the timeout has expired while an entry of the request waited for the other nodes.</summary>
    public virtual IResult TimeOut(Problem problem) => problem;

    /// <summary>Adds details about the refused change to the problem. <paramref name="change"/> is its index in the write.</summary>
    public virtual Problem Refuse(Problem problem, int change) => problem;
}
