namespace RestReplicas.Model.LogCommands;

/// <summary>The reason why the leader refuses a change. Valid only for the version of the document in which the leader found it.</summary>
public abstract record Refusal
{
    /// <summary>The document does not exist.</summary>
    public sealed record NotFound : Refusal;

    /// <summary>The document does not match the client's precondition.</summary>
    public sealed record PreconditionFailed : Refusal;

    /// <summary>The patch cannot be applied to the document.</summary>
    public sealed record PatchFailed(PatchError Error) : Refusal;
}
