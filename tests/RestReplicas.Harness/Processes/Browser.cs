using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Harness.Processes;

/// <summary>
/// Debian's Chromium without windows, new to every test: without cookies or memory, and with all that its pages complain of. The
/// program itself serves one test after the other.
/// </summary>
public sealed class Browser : IAsyncDisposable
{
    /// <summary>A name that stands for this machine, as a stranger's may.</summary>
    public const string ForeignHost = "evil.example";

    private static readonly float Limit = (float)Eventually.Limit.TotalMilliseconds;
    private static readonly ConcurrentBag<(IPlaywright Playwright, IBrowser Chromium)> Free = [];

    private readonly (IPlaywright Playwright, IBrowser Chromium) _program;
    private readonly List<IBrowserContext> _contexts = [];
    private readonly ConcurrentQueue<string> _complaints = [];

    private Browser((IPlaywright Playwright, IBrowser Chromium) program) => _program = program;

    /// <summary>Errors of scripts, and what the console calls errors: broken policies, and answers from 400 on.</summary>
    public IReadOnlyList<string> ConsoleErrors => [.. _complaints];

    public static async Task<Browser> Start() => new(Free.TryTake(out var program) ? program : await Launch());

    public async Task<IPage> NewPage()
    {
        var context = await _program.Chromium.NewContextAsync(new() { ViewportSize = new() { Width = 1200, Height = 1000 } });
        _contexts.Add(context);
        context.SetDefaultTimeout(Limit); // for the pages that this one opens, too
        context.WebError += (_, error) => _complaints.Enqueue(error.Error);
        context.Console += (_, message) =>
        {
            if (message.Type == "error")
            {
                _complaints.Enqueue(message.Text);
            }
        };
        return await context.NewPageAsync();
    }

    /// <summary>With <c>SCREENSHOTS=FOLDER</c> in the environment, what a user sees is left there.</summary>
    public static async Task SaveScreenshot(IPage page, string name)
    {
        if (Environment.GetEnvironmentVariable("SCREENSHOTS") is { Length: > 0 } folder)
        {
            await page.ScreenshotAsync(new() { Path = Path.Combine(folder, name + ".png"), FullPage = true });
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var context in _contexts)
        {
            await context.CloseAsync();
        }

        Free.Add(_program);
    }

    private static async Task<(IPlaywright Playwright, IBrowser Chromium)> Launch()
    {
        var chromium = Needs.Program("chromium-headless-shell");
        SetDefaultExpectTimeout(Limit);
        var playwright = await Playwright.CreateAsync();
        return (playwright, await playwright.Chromium.LaunchAsync(new()
        {
            ExecutablePath = chromium,
            Args =
            [
                "--no-sandbox", "--disable-gpu", "--in-process-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
                "--disable-component-update", "--disable-sync", $"--host-resolver-rules=MAP {ForeignHost} 127.0.0.1",
            ],
            Env = InUtc(),
            Timeout = Limit,
        }));
    }

    /// <summary>Returns this process's environment with the time zone UTC, because pages show times in the viewer's zone.</summary>
    private static Dictionary<string, string> InUtc()
    {
        var variables = Environment.GetEnvironmentVariables();
        var environment = variables.Keys.Cast<string>().ToDictionary(name => name, name => (string)variables[name]!);
        environment["TZ"] = "UTC";
        return environment;
    }

    /// <summary>Of the assembly: its end is theirs.</summary>
    public sealed class Closing : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            while (Free.TryTake(out var program))
            {
                await program.Chromium.CloseAsync();
                program.Playwright.Dispose();
            }
        }
    }
}
