using RestReplicas.Api.Consistency;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Model.Json;
using RestReplicas.Model.Schemas;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Constraints;

/// <summary>Handles the JSON Schema of a collection, which is read and written like a document.</summary>
public sealed class SchemaHandler(
    ReadCoordinator reads,
    WriteCoordinator writes,
    DocumentReadHandler documents,
    DocumentReader reader,
    RequestBodyReader bodies,
    RequestWork work,
    DocumentOptions limits,
    WriteOptions options)
{
    internal const string Missing = "The collection has no schema. PUT defines one.";

    private static readonly string[] MediaTypes = [RequestBodyReader.MediaType, "application/schema+json"];

    public Task<IResult> Get(string collection, HttpContext context) => reads.Serve(context, () =>
    {
        var (applied, schema) = reader.GetSchema(collection);
        return (applied, schema is null ? Problems.NotFound(Missing) : documents.Answer(schema, context));
    });

    public async Task<IResult> Put(string collection, HttpContext context)
    {
        var body = await bodies.Read(context.Request, limits, MediaTypes);
        if (body.Problem is { } bodyProblem)
        {
            return bodyProblem;
        }

        var (problem, conditions) = await WriteConditions.Read(context.Request, PathOf(collection), body.Bytes, options, work, false);
        if (problem is not null)
        {
            return problem;
        }

        if (await work.Run(context, () => FindError(collection, body.Bytes)) is { } error)
        {
            return Problems.InvalidSchema(error);
        }

        var change = new ConstraintChange.PutSchema(collection, conditions.Condition, body.Bytes);
        return await Execute(change, conditions, context);
    }

    public async Task<IResult> Delete(string collection, HttpContext context) =>
        WriteConditions.Read(context.Request, PathOf(collection), body: default, options, out var conditions)
            ?? await Execute(new ConstraintChange.DeleteSchema(collection, conditions.Condition), conditions, context);

    private static string PathOf(string collection) => $"/v1/{collection}/{ConstraintChange.SchemaId}";

    /// <summary>Returns null for a valid schema. The stored one is never refused, because programs put theirs at every start.</summary>
    private SchemaError? FindError(string collection, byte[] body)
    {
        if (CompiledSchema.Compile(body, out var error) is not { } schema)
        {
            return error;
        }

        return SchemaMistakes.FindCertain(schema) is { } mistakes && !IsStored(collection, body) ? new SchemaError("#", mistakes) : null;
    }

    private bool IsStored(string collection, byte[] body) =>
        reader.GetSchema(collection).Schema is { } stored && JsonEquality.AreEqual(stored.Body, body);

    private async Task<IResult> Execute(ConstraintChange change, WriteConditions conditions, HttpContext context)
    {
        var write = new DocumentWriteRequest(change, conditions with { Return = ReturnPreference.Unstated });
        return await writes.Execute(context, write) switch
        {
            Problem { Status: StatusCodes.Status404NotFound } missing => missing with { Detail = Missing },
            Problem { Status: StatusCodes.Status412PreconditionFailed } failed => failed with
            {
                Title = "The schema is not as the condition requires.",
                Detail = failed.Current?.Version is { } version ? $"The schema is at version {version}. Nothing was changed." : Missing,
            },
            var answer => answer,
        };
    }
}
