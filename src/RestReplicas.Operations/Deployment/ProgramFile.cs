using System.Buffers.Binary;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Deployment;

/// <summary>The single file that the machines get.</summary>
internal sealed class ProgramFile(string path, byte[] content)
{
    private const string Advice = "Build the single file for the machines (docs/start/installation.md), and name it with --program.";

    /// <summary>The offset of <c>e_machine</c> in an ELF header.</summary>
    private const int ProcessorOffset = 18;

    /// <summary>The minimum size of a single-file build. A smaller executable is only a launcher for the files beside it.</summary>
    private const int MinBytes = 1 << 20;

    public ReadOnlyMemory<byte> Content => content;

    public string Hash { get; } = Convert.ToHexStringLower(SHA256.HashData(content));

    /// <summary>The beginning of what <c>uname -m</c> prints where this program runs.</summary>
    private string Processor => BinaryPrimitives.ReadUInt16LittleEndian(content.AsSpan(ProcessorOffset)) switch
    {
        62 => "x86_64",
        183 => "aarch64",
        40 => "arm",
        _ => "an unknown processor",
    };

    /// <param name="given">Null for the running program.</param>
    public static ProgramFile Read(string? given)
    {
        if (given is null && !ProgramPaths.IsSingleFile)
        {
            throw new UserErrorException($"This program is not a single file, so it cannot be copied. Nothing was changed. {Advice}");
        }

        var path = given ?? Environment.ProcessPath!;
        var content = File.Exists(path) ? File.ReadAllBytes(path) : throw new UserErrorException($"There is no file '{path}'.");
        return content.Length >= MinBytes && content.AsSpan().StartsWith("\u007fELF"u8)
            ? new ProgramFile(path, content)
            : throw new UserErrorException($"{path} is not a single file for Linux. Nothing was changed. {Advice}");
    }

    public void CheckProcessor(string node, string processor)
    {
        if (!processor.StartsWith(Processor, StringComparison.Ordinal))
        {
            throw new UserErrorException($"{path} is for {Processor}, but {node} has {processor}. Nothing was changed. {Advice}");
        }
    }
}
