using RestReplicas.Model.Json;

namespace RestReplicas.Model.Lists;

/// <summary>
/// Removes the members that <c>omit</c> names from a document. The other values keep their bytes and their order. In an array, a number
/// names one element, as in a filter; any other name applies to every element.
/// </summary>
public sealed class Omission(IReadOnlyList<FieldPath> paths)
{
    private readonly List<Rest> _paths = [.. paths.Union(paths.Select(Trim)).Select(path => new Rest(path, Step: 0))];

    public IReadOnlyList<FieldPath> Paths { get; } = [.. paths.Select(Trim)];

    /// <param name="body">A document.</param>
    public ReadOnlyMemory<byte> Of(ReadOnlyMemory<byte> body)
    {
        var reduced = new ArrayBufferWriter<byte>();
        var scanner = new JsonScanner(body.Span);
        Write(body.Span, ref scanner, _paths, reduced);
        return reduced.WrittenMemory;
    }

    /// <summary>Returns a path without the spaces after its comma. Both spellings are left out, as the field may be secret.</summary>
    private static FieldPath Trim(FieldPath path, int number) => number > 0 && path.Names is [[' ', ..] first, ..]
        ? FieldPath.Of([first.TrimStart(' '), .. path.Names.Skip(1)])
        : path;

    /// <summary>Writes the value at the scanner, and moves to its end.</summary>
    private static void Write(ReadOnlySpan<byte> json, ref JsonScanner scanner, List<Rest> paths, ArrayBufferWriter<byte> reduced)
    {
        if (paths.Count == 0 || scanner.Current is not ((byte)'{' or (byte)'['))
        {
            reduced.Write(json[scanner.SkipValue()]);
            return;
        }

        var isObject = scanner.Current == '{';
        reduced.Write([scanner.Current]);
        var separator = ""u8;
        var inner = new List<Rest>();
        Range name = default;
        var isEscaped = false;
        for (var index = 0; isObject ? scanner.MoveToMember(out name, out isEscaped) : scanner.MoveToElement(); index++)
        {
            inner.Clear();
            if (isObject)
            {
                EnterMember(paths, isEscaped ? Unescape(json[name]) : json[name], inner);
            }
            else
            {
                EnterElement(paths, index, inner);
            }

            if (inner.Exists(rest => rest.IsEmpty))
            {
                scanner.SkipValue();
                continue;
            }

            reduced.Write(separator);
            separator = ","u8;
            if (isObject)
            {
                reduced.Write(json[(name.Start.Value - 1)..(name.End.Value + 1)]);
                reduced.Write(":"u8);
            }

            Write(json, ref scanner, inner, reduced);
        }

        reduced.Write([scanner.Current]);
        scanner.LeaveContainer();
    }

    private static void EnterMember(List<Rest> paths, ReadOnlySpan<byte> name, List<Rest> inner)
    {
        foreach (var (path, step) in paths)
        {
            if (name.SequenceEqual(path.NameAt(step)))
            {
                inner.Add(new(path, step + 1));
            }
        }
    }

    private static void EnterElement(List<Rest> paths, int index, List<Rest> inner)
    {
        foreach (var (path, step) in paths)
        {
            if (path.PositionAt(step) is not { } position)
            {
                inner.Add(new(path, step));
            }
            else if (position == index)
            {
                inner.Add(new(path, step + 1));
            }
        }
    }

    private static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> name)
    {
        var text = new byte[name.Length];
        return text.AsSpan(0, Utf8Text.Unescape(name, text));
    }

    /// <summary>The names of a path from one of them on.</summary>
    private readonly record struct Rest(FieldPath Path, int Step)
    {
        public bool IsEmpty => Step == Path.Names.Count;
    }
}
