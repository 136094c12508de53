using RestReplicas.Storage.Files;

namespace RestReplicas.Telemetry;

/// <param name="Number">The number of the event among all events of this process. Events of earlier processes have negative numbers, which
/// are unique only within their file.</param>
/// <param name="Json">The whole event as a JSON object on one line.</param>
public readonly record struct RecordedEvent(long Number, string Name, DateTimeOffset At, ReadOnlyMemory<byte> Json);

/// <summary>
/// The latest events of one name, in memory and in a file of JSON lines. The file is written in the background, so a hanging disk does not
/// block callers. New lines are not synced: a power failure may lose the last seconds, but no older events.
/// </summary>
internal sealed class EventFile
{
    public const int MaxEvents = 1_000;

    /// <summary>The maximum size of the events in bytes. The file may have twice that size before it is rewritten.</summary>
    public const int MaxBytes = 1 << 20;

    private readonly Lock _lock = new();
    private readonly Queue<RecordedEvent> _events = [];
    private readonly string _path;
    private readonly Action<string, Exception> _failed;
    private Task _saving = Task.CompletedTask;
    private int _unsaved;
    private int _bytes;

    /// <summary>The length of the file. Null if the next save must rewrite it, because it may be damaged or incomplete.</summary>
    private long? _length;

    /// <param name="failed">Called when the file cannot be read or written.</param>
    public EventFile(string path, Action<string, Exception> failed)
    {
        _path = path;
        _failed = failed;
        try
        {
            Load();
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            // There were no events.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            failed(path, e);
        }
    }

    public void Add(RecordedEvent added)
    {
        lock (_lock)
        {
            Enqueue(added);
            if (_unsaved++ == 0)
            {
                _saving = _saving.ContinueWith(_ => Save(), TaskScheduler.Default); // also saves the events that are added until it runs
            }
        }
    }

    /// <summary>Returns the latest events, in the order in which they were added.</summary>
    public IReadOnlyList<RecordedEvent> Latest(int limit)
    {
        lock (_lock)
        {
            return [.. _events.TakeLast(limit)];
        }
    }

    /// <summary>Completes when all events are written, or writing them has failed.</summary>
    public Task WhenSaved()
    {
        lock (_lock)
        {
            return _saving;
        }
    }

    private void Enqueue(RecordedEvent added)
    {
        _events.Enqueue(added);
        _bytes += added.Json.Length + 1;
        while (_events.Count > MaxEvents || _bytes > MaxBytes)
        {
            _bytes -= _events.Dequeue().Json.Length + 1;
        }
    }

    /// <summary>Reads the end of the file. Lines that are damaged, or cut off by a crash, are left out.</summary>
    private void Load()
    {
        using var file = File.OpenRead(_path);
        file.Position = Math.Max(0, file.Length - (2 * MaxBytes));
        var bytes = new byte[file.Length - file.Position];
        file.ReadExactly(bytes);
        long number = int.MinValue;
        foreach (var line in new ReadOnlySpan<byte>(bytes).Split((byte)'\n'))
        {
            if (Parse(bytes.AsMemory(line), number++) is { } read)
            {
                Enqueue(read);
            }
        }
    }

    private RecordedEvent? Parse(ReadOnlyMemory<byte> line, long number)
    {
        try
        {
            using var json = JsonDocument.Parse(line);
            return json.RootElement is { ValueKind: JsonValueKind.Object } read
                && read.TryGetProperty("at", out var at) && at.ValueKind == JsonValueKind.String && at.TryGetDateTimeOffset(out var time)
                    ? new(number, Path.GetFileNameWithoutExtension(_path), time, line.ToArray())
                    : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private void Save()
    {
        bool replaces;
        List<RecordedEvent> events;
        lock (_lock)
        {
            replaces = _length is not <= 2 * MaxBytes;
            events = [.. _events.TakeLast(replaces ? _events.Count : _unsaved)];
            _unsaved = 0;
        }

        try
        {
            byte[] lines = [.. events.SelectMany(saved => (byte[])[.. saved.Json.Span, (byte)'\n'])];
            DataFolders.Create(Path.GetDirectoryName(_path)!);
            if (replaces)
            {
                DurableFile.Replace(_path, lines);
                _length = lines.Length;
            }
            else
            {
                File.AppendAllBytes(_path, lines);
                _length += lines.Length;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // For example a full disk. The next event tries again.
            _length = null;
            _failed(_path, e);
        }
    }
}
