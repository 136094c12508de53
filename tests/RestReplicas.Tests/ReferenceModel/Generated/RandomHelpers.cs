using RestReplicas.Model.Lists;
using RestReplicas.Scheduling;

namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>Splits scans into tiny pieces, whose helpers begin and end at random. They use the query's thread, so a seed replays.</summary>
internal sealed class RandomHelpers : IScanHelpers
{
    private readonly Dice _dice;

    public RandomHelpers(WebNode node, int seed)
    {
        _dice = new(seed);
        node.Services.GetRequiredService<QueryRunner>().HelpersOf = _ => this;
    }

    public int Begun { get; private set; }

    public int MaxCount => 3;

    public int PieceRows => 4 + _dice.Below(12);

    public bool MustYield => _dice.Chance(8);

    public int CountAvailable() => _dice.Below(MaxCount + 1);

    public Task<T>? TryBegin<T>(Func<T> work)
    {
        if (_dice.Chance(10))
        {
            return null;
        }

        Begun++;
        return Task.FromResult(work());
    }
}
