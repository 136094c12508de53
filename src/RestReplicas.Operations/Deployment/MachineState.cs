namespace RestReplicas.Operations.Deployment;

/// <summary>How far a deployment has come on a machine that it has reached.</summary>
internal enum MachineState
{
    NotChanged,

    /// <summary>The machine was asked to install, and has not confirmed that.</summary>
    Begun,

    /// <summary>The machine has its files, but its node has not become ready.</summary>
    NotReady,

    /// <summary>The machine has its files, but the vote of its node is not confirmed.</summary>
    NotPromoted,

    /// <summary>The machine has all that the plan gives it.</summary>
    Installed,
}
