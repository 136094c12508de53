using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary>A keyword that fails with one message about the value itself.</summary>
internal abstract class Assertion(JsonTypes appliesTo) : Keyword(appliesTo)
{
    public sealed override bool Check(Evaluation run, int value)
    {
        if (Holds(run, value))
        {
            return true;
        }

        if (run.WantsFailures)
        {
            run.Report(value, Describe(run, value));
        }

        return false;
    }

    protected abstract bool Holds(Evaluation run, int value);

    /// <summary>Says why the value does not fit, without repeating it.</summary>
    protected abstract string Describe(Evaluation run, int value);
}
