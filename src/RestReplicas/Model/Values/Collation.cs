namespace RestReplicas.Model.Values;

/// <summary>The forms of times that are compared as instants (<see cref="InstantKey"/>). Each value includes those before it.</summary>
public enum InstantForms
{
    None,

    /// <summary>With <c>Z</c> or an offset such as <c>+01:00</c>, from <see cref="ClusterLevel.Instants"/> on.</summary>
    Rfc3339,

    /// <summary>With seconds and an offset such as <c>+01</c> or <c>+0100</c>, from <see cref="ClusterLevel.ShortOffsets"/> on.</summary>
    ShortOffsets,
}
