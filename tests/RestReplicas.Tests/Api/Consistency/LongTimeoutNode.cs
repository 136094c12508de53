namespace RestReplicas.Tests.Api.Consistency;

internal static class LongTimeoutNode
{
    /// <summary>A node that is a cluster of its own. It goes on leading, and answers its writes, although none of its threads runs for seconds.</summary>
    public static Task<WebNode> Start(string directory, params (string Key, string Value)[] settings) =>
        WebNode.StartAlone(directory, [("Replication:SaveLimit", "00:00:30"), ("Writes:TimeLimit", "00:00:50"), .. settings]);
}
