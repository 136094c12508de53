using System.IO.Hashing;

namespace RestReplicas.Documents.Json;

/// <summary>
/// The keys of the objects that a reader is inside, to find duplicates. Most objects have few keys and no escapes, so their keys are
/// compared by hashes, and need no strings. Any other object gets a set of strings.
/// </summary>
internal sealed class OpenObjects
{
    /// <summary>The most hashes of one object. Each is compared with all before it.</summary>
    private const int MaxHashes = 128;

    private readonly List<ulong> _hashes = [];
    private readonly List<Range> _places = [];
    private readonly Stack<OpenObject> _outer = [];
    private OpenObject _innermost;

    public void Open()
    {
        _outer.Push(_innermost);
        _innermost = new(FirstKey: _hashes.Count, Keys: null);
    }

    public void Close()
    {
        CollectionsMarshal.SetCount(_hashes, _innermost.FirstKey);
        CollectionsMarshal.SetCount(_places, _innermost.FirstKey);
        _innermost = _outer.Pop();
    }

    /// <summary>Adds a key without escapes if its hash shows that it is new. Otherwise <see cref="Add"/> must decide.</summary>
    /// <param name="place">The key in <paramref name="json"/>, without its quotes.</param>
    public bool TryAddByHash(ReadOnlySpan<byte> json, Range place)
    {
        var earlier = CollectionsMarshal.AsSpan(_hashes)[_innermost.FirstKey..];
        var hash = XxHash3.HashToUInt64(json[place]);
        if (_innermost.Keys is not null || earlier.Length == MaxHashes || earlier.Contains(hash))
        {
            return false;
        }

        _hashes.Add(hash);
        _places.Add(place);
        return true;
    }

    /// <summary>Adds a key. Returns false if the object already has it.</summary>
    public bool Add(ReadOnlySpan<byte> json, string key)
    {
        if (_innermost.Keys is null)
        {
            _innermost.Keys = [];
            foreach (var place in CollectionsMarshal.AsSpan(_places)[_innermost.FirstKey..])
            {
                _innermost.Keys.Add(Encoding.UTF8.GetString(json[place]));
            }
        }

        return _innermost.Keys.Add(key);
    }

    /// <param name="FirstKey">The index of its first hash.</param>
    /// <param name="Keys">Null while hashes are enough.</param>
    private record struct OpenObject(int FirstKey, HashSet<string>? Keys);
}
