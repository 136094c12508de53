using Xunit.Sdk;

namespace RestReplicas.Harness;

/// <summary>
/// A fixture that <see cref="Needs"/> other programs. xUnit fails all tests of a fixture that throws a skip, so this one keeps the skip,
/// and throws it in each test that uses the fixture.
/// </summary>
public abstract class SkippingFixture : IAsyncLifetime
{
    private SkipException? _skip;

    public async ValueTask InitializeAsync()
    {
        try
        {
            CheckNeeds();
        }
        catch (SkipException skip)
        {
            _skip = skip;
            return;
        }

        await StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (_skip is null)
        {
            await StopAsync();
        }
    }

    protected abstract void CheckNeeds();

    protected abstract Task StartAsync();

    protected abstract Task StopAsync();

    /// <summary>Returns a part of the fixture, or skips the test if the fixture has not started.</summary>
    protected T Started<T>(T? part)
        where T : class =>
        _skip is null ? part! : throw _skip;
}
