namespace RestReplicas.Client.Reading;

/// <summary>Adds a property's name to an exception of the program's own code. Programs get its message, but never this type.</summary>
internal sealed class RefusedValueException(string message, Exception cause) : InvalidOperationException(message, cause)
{
    /// <summary>Returns the exception that the program's code has thrown, because programs test the type of an inner exception.</summary>
    public static Exception Unwrap(Exception error) => error is RefusedValueException { InnerException: { } cause } ? cause : error;
}
