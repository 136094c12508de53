namespace RestReplicas.Tests.Manual;

/// <summary>The fields that responses have only for programs that follow the manual of 1.0.2555. Today's manual leaves them out.</summary>
internal static partial class RetiredFields
{
    public static string RemoveFrom(string response) => ChangedOfRestore().Replace(response, "");

    [GeneratedRegex("""(?:"changed"):\d+,(?="conflicts":)""")]
    private static partial Regex ChangedOfRestore();
}
