using System.Runtime.CompilerServices;
using RestReplicas.Model.Json;

namespace RestReplicas.Model.RegularExpressions;

/// <summary>A sparse set (Briggs and Torczon): its memory needs no clearing, so only active states take time.</summary>
internal sealed class StateSet : IDisposable
{
    private int[] _states = [];
    private int[] _indexOfState = [];

    public int Count { get; private set; }

    /// <summary>In the order of adding.</summary>
    public ReadOnlySpan<int> States => _states.AsSpan(0, Count);

    public int this[int index] => _states[index];

    public void Reserve(int stateCount)
    {
        Pooled.Reserve(ref _states, stateCount);
        Pooled.Reserve(ref _indexOfState, stateCount);
    }

    public void Clear() => Count = 0;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(int state)
    {
        var index = _indexOfState[state];
        if ((uint)index >= (uint)Count || _states[index] != state)
        {
            _indexOfState[state] = Count;
            _states[Count++] = state;
        }
    }

    public void Dispose()
    {
        Pooled.Return(ref _states);
        Pooled.Return(ref _indexOfState);
    }
}
