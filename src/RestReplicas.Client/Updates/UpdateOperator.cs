namespace RestReplicas.Client.Updates;

/// <summary>The cluster's operators for updates.</summary>
internal enum UpdateOperator
{
    Set,
    Unset,
    SetOnInsert,
    Inc,
    Min,
    Max,
    Push,
    AddToSet,
    Pull,
    Rename,

    /// <summary>Has no name of its own: it stands for other operators, with paths into the elements of a list.</summary>
    InElements,
}

internal static class UpdateOperators
{
    public static string JsonName(this UpdateOperator update) => $"${JsonNamingPolicy.CamelCase.ConvertName(update.ToString())}";
}
