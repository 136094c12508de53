using RestReplicas.Operations.Verification;
using RestReplicas.Protocol;

namespace RestReplicas.CommandLine.Tests.Verification;

/// <summary>
/// Histories that are right because a store made them: every operation takes effect at one moment between its two ends, on
/// whatever is there then; local reads see the state of some moment before, and say how long before.
/// </summary>
internal static class ValidHistory
{
    private const int Clients = 5, Keys = 2;

    public static List<Operation> Draw(int seed, int length) => DrawAll(seed, length).History;

    /// <returns>With all that was committed, whoever knows of it.</returns>
    public static (List<Operation> History, List<Change> Changes) DrawAll(int seed, int length)
    {
        var random = new Random(seed);
        var free = new double[Clients];
        var drawn = new List<(double Sent, double Effect, double Ended, int Client)>();
        for (var i = 0; i < length; i++)
        {
            var client = random.Next(Clients);
            var sent = free[client] + random.NextDouble();
            var effect = sent + (random.NextDouble() * 3);
            free[client] = effect + random.NextDouble();
            drawn.Add((sent, effect, free[client], client));
        }

        var states = new List<(double Since, Dictionary<string, (string Value, Position Version)> Content)> { (double.MinValue, []) };
        var (history, changes) = (new List<Operation>(), new List<Change>());
        foreach (var (sent, effect, ended, client) in drawn.OrderBy(d => d.Effect))
        {
            var now = states[^1].Content;
            var key = string.Create(CultureInfo.InvariantCulture, $"k{random.Next(Keys)}");
            var operation = new Operation
            {
                Client = string.Create(CultureInfo.InvariantCulture, $"c{client}"),
                Key = key,
                Kind = random.Next(2) == 0 ? OperationKind.Read : random.Next(5) == 0 ? OperationKind.Delete : OperationKind.Put,
                Sent = TimeSpan.FromMilliseconds(sent),
                Ended = TimeSpan.FromMilliseconds(ended),
            };
            if (!operation.Writes)
            {
                var linearizable = random.Next(2) == 0;
                var moment = linearizable ? effect : effect - (random.NextDouble() * 5);
                var last = states.FindLastIndex(s => s.Since <= moment);
                var found = states[last].Content.TryGetValue(key, out var document);
                history.Add(operation with
                {
                    Value = found ? document.Value : null,
                    Version = found ? document.Version : null,
                    At = new Position(new(1), last),
                    Level = linearizable ? ReadConsistency.Linearizable : ReadConsistency.Local,
                    Staleness = TimeSpan.FromMilliseconds(Math.Max(0, sent - moment)),
                    MinPosition = new Position(new(1), random.Next(last + 1)),
                });
                continue;
            }

            // What it does not know when it is told nothing: whether, when, and at which position.
            var value = string.Create(CultureInfo.InvariantCulture, $"v{history.Count}");
            var existed = now.TryGetValue(key, out var before);
            operation = operation with
            {
                Value = operation.Kind == OperationKind.Put ? value : null,
                IfValue = random.Next(3) == 0 ? (random.Next(2) == 0 && existed ? before.Value : "v0") : null,
                Existed = existed,
            };
            var at = new Position(new(1), states.Count);
            var holds = (operation.IfValue is null || (existed && operation.IfValue == before.Value)) && (existed || operation.Kind == OperationKind.Put);
            var known = random.Next(8) > 0;
            if (holds)
            {
                var next = new Dictionary<string, (string Value, Position Version)>(now);
                _ = operation.Kind == OperationKind.Put ? next[key] = (value, at) : default;
                _ = operation.Kind == OperationKind.Delete && next.Remove(key);
                states.Add((effect, next));
                changes.Add(new(at, key, !existed, operation.Value));
            }
            else
            {
                states.Add((effect, now));
            }

            history.Add(known
                ? operation with { Outcome = holds ? OperationOutcome.Done : OperationOutcome.Declined, At = at, Acknowledged = holds, Current = holds || !existed ? null : before.Version }
                : operation with { Outcome = OperationOutcome.Unknown, Existed = null });
        }

        return (history, changes);
    }
}
