using System.Formats.Tar;
using System.IO.Compression;

namespace RestReplicas.Tests.Storage.Formats;

/// <summary>The archives that releases have written, and the comparison with their responses.</summary>
internal static class Fixtures
{
    public static async Task Extract(string name, string folder)
    {
        Directory.CreateDirectory(folder);
        await using var packed = typeof(Fixtures).Assembly.GetManifestResourceStream($"{name}.tar.gz")!;
        await using var files = new GZipStream(packed, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(files, folder, overwriteFiles: false, Cancelled);
    }

    /// <summary>A release rounded the time of a list down to a stored state. Today's refusal names that state.</summary>
    public static async Task<JsonElement> Read(WebNode node, string url, params (string Name, string Value)[] headers)
    {
        var response = await node.Get(url, headers);
        if (response.Status == 422)
        {
            var before = response.IsProblem(422, "no-restore-point").Field("before");
            response = await node.Get($"{url.Split(".at=")[0]}.at={before}", headers);
        }

        return response.Is(200).Json;
    }

    /// <summary>Compares two responses. A later release may add fields.</summary>
    public static void AssertIncludes(JsonElement expected, JsonElement actual, string path)
    {
        var difference = $"{path}: expected {expected}, but found {actual}";
        Assert.True(expected.ValueKind == actual.ValueKind, difference);
        switch (expected.ValueKind)
        {
            case JsonValueKind.Object:
                foreach (var field in expected.EnumerateObject())
                {
                    Assert.True(actual.TryGetProperty(field.Name, out var value), difference);
                    AssertIncludes(field.Value, value, $"{path} {field.Name}");
                }

                break;
            case JsonValueKind.Array:
                Assert.True(expected.GetArrayLength() == actual.GetArrayLength(), difference);
                Assert.All(expected.EnumerateArray(), (element, i) => AssertIncludes(element, actual[i], $"{path}[{i}]"));
                break;
            default:
                Assert.True(JsonElement.DeepEquals(expected, actual), difference);
                break;
        }
    }
}
