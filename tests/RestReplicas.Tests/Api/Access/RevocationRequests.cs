namespace RestReplicas.Tests.Api.Access;

/// <summary>What the tests of revoked keys share. The settings of every node keep the key <c>leaver</c>, as an old folder would.</summary>
internal static class RevocationRequests
{
    public static readonly (string, string) Admin = Keys.Header("admin");
    public static readonly (string, string) Leaver = Keys.Header("leaver");
    public static readonly string LeaverHash = Keys.Hash(Keys.Of("leaver"));

    public static readonly (string Key, string Value)[] BothKeys =
        [.. Keys.Setting("admin", "read,write,monitor,admin"), .. Keys.Setting("leaver", "read")];

    public static Task<TestResponse> Revoke(this WebNode node, string body = """{"name":"leaver"}""") =>
        node.Post("/cluster/revocations", body, Admin);

    public static async Task<bool> RefusesLeaver(this WebNode node) => (await node.Get("/v1?timeout=1", Leaver)).Status == 401;

    public static async Task<bool> HasStoredLeaver(this WebNode node) =>
        (await node.Get("/cluster/revocations", Admin)).Field("stored") == $"[\"{LeaverHash}\"]";

    /// <summary>Writes a keys file without keys, and a list beside it. Returns the setting that names the file.</summary>
    public static (string Key, string Value) WriteList(string folder, string content)
    {
        var keys = Path.Combine(folder, "keys.json");
        File.WriteAllText(keys, "{}");
        File.WriteAllText(keys + ".revoked", content);
        return ("Access:KeysFile", keys);
    }
}
