namespace RestReplicas.Model.Json;

/// <summary>A dictionary whose keys are bytes: the names of members, or canonical values. Any number of threads may read it.</summary>
internal sealed class ByteTable<T>
{
    private const long LookupCost = 50;

    private readonly Dictionary<byte[], T>.AlternateLookup<ReadOnlySpan<byte>> _entries =
        new Dictionary<byte[], T>(ByteComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();

    public int Count => _entries.Dictionary.Count;

    public IEnumerable<KeyValuePair<byte[], T>> Entries => _entries.Dictionary;

    public bool TryAdd(ReadOnlySpan<byte> key, T value) => _entries.TryAdd(key, value);

    /// <summary>Returns the default if the key is missing.</summary>
    public T? Find(ReadOnlySpan<byte> key) => _entries.TryGetValue(key, out var value) ? value : default;

    /// <summary>As <see cref="Find(ReadOnlySpan{byte})"/>, and pays for it.</summary>
    public T? Find(ReadOnlySpan<byte> key, WorkBudget budget) => budget.Spend(LookupCost + key.Length) ? Find(key) : default;
}
