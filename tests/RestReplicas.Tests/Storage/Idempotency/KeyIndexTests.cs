using RestReplicas.Storage.Idempotency;

namespace RestReplicas.Tests.Storage.Idempotency;

public sealed class KeyIndexTests
{
    private const int Most = 5000;

    [Theory]
    [InlineData(1)] // balancers with milliseconds
    [InlineData(1000)] // with seconds
    [InlineData(0)] // clients
    public void An_idempotency_key_is_found_until_it_is_evicted(int timeStep)
    {
        var dice = new Random(1);
        var keys = new KeyIndex(Most);
        for (long index = 1; index <= 10 * Most; index++)
        {
            keys.Add(Key(index), index, timestamp: 2 * index);
            while (keys.Count > Most || (keys.Count > 0 && dice.Next(100) == 0))
            {
                Assert.Equal((index - keys.Count + 1, 2 * (index - keys.Count + 1)), (keys.Oldest.Index, keys.Oldest.Timestamp));
                keys.ForgetOldest();
            }

            var any = dice.NextInt64(1, index + 2);
            Assert.Equal(any > index - keys.Count && any <= index ? any : null as long?, keys.Find(Key(any)));
        }

        KeyHash Key(long number) => new((ulong)number * 0x9E3779B97F4A7C15, 0, timeStep == 0 ? 0 : 1_766_300_000_000 + (number / 16 / timeStep * timeStep));
    }

    /// <summary>A client may use its key again when it is forgotten, and its request is another one then.</summary>
    [Fact]
    public void An_idempotency_key_added_twice_resolves_to_the_later_entry()
    {
        var keys = new KeyIndex(Most);
        var key = new KeyHash(1, 0, 0);
        keys.Add(key, 1, timestamp: 1);
        keys.Add(key, 2, timestamp: 1);
        Assert.Equal(2, keys.Find(key));
        keys.ForgetOldest();
        Assert.Equal(2, keys.Find(key));
        keys.ForgetOldest();
        Assert.Null(keys.Find(key));
    }
}
