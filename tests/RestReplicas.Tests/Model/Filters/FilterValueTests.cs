using System.Runtime.ExceptionServices;
using RestReplicas.Model.Filters;
using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Model.Filters;

public sealed class FilterValueTests
{
    /// <param name="meanings">2 if the value matches a number, a Boolean or null, beside the string.</param>
    [Theory]
    [InlineData("paid", 1)]
    [InlineData("new", 1)]
    [InlineData("2026-12-28", 1)]
    [InlineData("\"10\"", 1)]
    [InlineData("-1.5E+3", 2)]
    [InlineData("9e399", 2)]
    [InlineData("null", 2)]
    [InlineData("false", 2)]
    public void An_everyday_value_is_read_without_an_exception(string value, int meanings)
    {
        var thread = Thread.CurrentThread;
        var exceptions = 0;
        AppDomain.CurrentDomain.FirstChanceException += Count;
        try
        {
            Assert.Equal(meanings, FilterValue.Read(FieldPath.Parse("status", out _)!, value, FilterRules.OfQuery, out _)?.Count);
            Assert.Equal(0, exceptions);
        }
        finally
        {
            AppDomain.CurrentDomain.FirstChanceException -= Count;
        }

        void Count(object? sender, FirstChanceExceptionEventArgs thrown)
        {
            if (Thread.CurrentThread == thread)
            {
                exceptions++;
            }
        }
    }
}
