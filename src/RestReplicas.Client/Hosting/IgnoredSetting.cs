namespace RestReplicas.Client.Hosting;

/// <summary>A setting that has no effect. It does not stop the start, because a program may read it itself.</summary>
/// <param name="Path">Its name. The value is never logged: it may be an API key.</param>
/// <param name="Reason">Whole sentences.</param>
internal sealed record IgnoredSetting(string Path, string Reason);
