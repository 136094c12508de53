using System.IO.Compression;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Import;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.CommandLine.Tests;

/// <summary>Reads a file as <c>import</c> does, without a cluster.</summary>
internal static class ImportReader
{
    public static IReadOnlyList<InputEntry> Entries(string name, byte[] content, InputOptions? options = null) => Read<IReadOnlyList<InputEntry>>(name, content, options, records => [.. records.Read()]);

    /// <summary>What the user is told of the file.</summary>
    public static string Description(string name, string content) => Description(name, Encoding.UTF8.GetBytes(content));

    public static string Description(string name, byte[] content) => Read(name, content, null, records => records.Description);

    public static IReadOnlyList<string> Documents(string name, byte[] content, InputOptions? options = null) =>
        [.. Entries(name, content, options).Select(e => Encoding.UTF8.GetString(Assert.IsType<InputEntry.Document>(e).Body.Span))];

    public static IReadOnlyList<string> Documents(string name, string content, InputOptions? options = null) =>
        Documents(name, Encoding.UTF8.GetBytes(content), options);

    /// <summary>The question that is asked of the user.</summary>
    public static string ErrorMessage(string name, byte[] content, InputOptions? options = null) =>
        Assert.Throws<UserErrorException>(() => Entries(name, content, options)).Message;

    public static string ErrorMessage(string name, string content, InputOptions? options = null) =>
        ErrorMessage(name, Encoding.UTF8.GetBytes(content), options);

    public static IReadOnlyList<InputEntry.Document> Records(string name, string content, InputOptions? options = null) =>
        [.. Entries(name, Encoding.UTF8.GetBytes(content), options).Select(Assert.IsType<InputEntry.Document>)];

    /// <summary>Whether an import of the file would ask about an earlier import.</summary>
    public static bool MayHaveHadOtherIds(string name, byte[] content, InputOptions? options = null) =>
        Read(name, content, options, records => records.Read().OfType<InputEntry.Document>().Any(records.MayHaveHadOtherId));

    public static byte[] Gzip(string text)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        {
            gzip.Write(Encoding.UTF8.GetBytes(text));
        }

        return packed.ToArray();
    }

    private static T Read<T>(string name, byte[] content, InputOptions? options, Func<IRecordSource, T> result)
    {
        var folder = TemporaryFolders.CreateFolder();
        try
        {
            var path = Path.Combine(folder.FullName, name);
            File.WriteAllBytes(path, content);
            using var file = new InputFile(path);
            return result(RecordSources.Recognise(file, options ?? new()));
        }
        finally
        {
            TemporaryFolders.Delete(folder.FullName);
        }
    }
}
