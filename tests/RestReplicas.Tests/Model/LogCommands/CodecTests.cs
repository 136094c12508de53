namespace RestReplicas.Tests.Model.LogCommands;

/// <summary>Drawn from seeds; a failure names its seed.</summary>
public sealed class CodecTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 50)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_command_is_unchanged_after_encoding_and_decoding(int seed)
    {
        var command = DrawCommand(new(seed));
        var decoded = CommandCodec.Decode(CommandCodec.Encode(command));
        Assert.Equal(Describe(command), Describe(decoded));
        Assert.True(CommandCodec.Encode(decoded).Span.SequenceEqual(CommandCodec.Encode(command).Span));
        Assert.Equal(command.Key?.Hash, CommandCodec.Decode(CommandCodec.Encode(command, hashesKey: true)).Key?.Hash);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void An_outcome_is_unchanged_after_encoding_and_decoding(int seed)
    {
        var outcome = DrawOutcome(new(seed), replay: true);
        Assert.Equal(Describe(outcome), Describe(OutcomeCodec.Decode(OutcomeCodec.Encode(outcome))));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Decoding_refuses_truncated_input_and_trailing_bytes(int seed)
    {
        var random = new Random(seed);
        var command = CommandCodec.Encode(DrawCommand(random), hashesKey: seed % 2 == 0);
        var outcome = OutcomeCodec.Encode(DrawOutcome(random, replay: true));
        Assert.All(Enumerable.Range(0, command.Length), length => Assert.Throws<InvariantBrokenException>(() => CommandCodec.Decode(command[..length])));
        Assert.All(Enumerable.Range(0, outcome.Length), length => Assert.Throws<InvariantBrokenException>(() => OutcomeCodec.Decode(outcome[..length])));
        Assert.Throws<InvariantBrokenException>(() => CommandCodec.Decode((byte[])[.. command.Span, 0]));
        Assert.Throws<InvariantBrokenException>(() => OutcomeCodec.Decode((byte[])[.. outcome.Span, 0]));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Decoding_corrupted_bytes_throws_nothing_but_InvariantBrokenException(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 500; round++)
        {
            var command = CommandCodec.Encode(DrawCommand(random), hashesKey: round % 2 == 0).ToArray();
            var outcome = OutcomeCodec.Encode(DrawOutcome(random, replay: true)).ToArray();
            for (var i = random.Next(1, 4); i > 0; i--)
            {
                command[random.Next(command.Length)] = (byte)random.Next(256);
                outcome[random.Next(outcome.Length)] = (byte)random.Next(256);
            }

            Exception?[] errors = [Record.Exception(() => CommandCodec.Decode(command)), Record.Exception(() => OutcomeCodec.Decode(outcome))];
            Assert.DoesNotContain(errors, error => error is not (null or InvariantBrokenException));
        }
    }

    /// <summary>Each has one fault, and would be read without it.</summary>
    [Theory]
    [InlineData("020001010161016200")] // another format
    [InlineData("010301010161016200")] // a key of an unknown form
    [InlineData("010000")] // no change
    [InlineData("0100017F0161016200")] // an unknown change
    [InlineData("010001010161016206")] // an unknown condition
    [InlineData("01000102016101620000")] // a check without a condition
    [InlineData("01000102016101620204")] // an unknown refusal
    [InlineData("010001020161016202030900")] // a patch that failed for an unknown reason
    [InlineData("01000102016101620203008080808008" + "00")] // its operation does not fit in 32 bits
    [InlineData("0100010601610000" + "02")] // a flag that is neither 0 nor 1
    [InlineData("01000101" + "01FF" + "016200")] // no UTF-8
    [InlineData("0100" + "8100" + "010161016200")] // a longer number than it needs
    [InlineData("01000100FFFFFFFFFFFFFFFF3F")] // more bytes than memory has
    public void Decoding_refuses_a_malformed_command(string bytes) =>
        Assert.Throws<InvariantBrokenException>(() => CommandCodec.Decode(Convert.FromHexString(bytes)));

    [Theory]
    [InlineData("0203")] // another format
    [InlineData("017F")] // unknown
    [InlineData("0100010400")] // of a change, it is
    [InlineData("0104010104010103")] // a replay in a replay, which could go on for ever
    public void Decoding_refuses_a_malformed_outcome(string bytes) =>
        Assert.Throws<InvariantBrokenException>(() => OutcomeCodec.Decode(Convert.FromHexString(bytes)));

    /// <summary>Later releases read it, and other nodes look the key up by its hash.</summary>
    [Fact]
    public void The_log_encoding_of_a_put_with_an_idempotency_key_is_stable()
    {
        var command = new Command(new("owner", "key", () => "fingerprint"u8.ToArray()), [new Change.Put("things", "a", new Condition.AtVersion([new(new(1), 300)]), "{}"u8.ToArray(), new(5, IsRelative: true))]);
        Assert.Equal("01029FFC746B238EE4189EB564D98078C0CE66696E67657270720001050674"
            + "68696E67730161030101AC02027B7D0105", Convert.ToHexString(CommandCodec.Encode(command, hashesKey: true).Span));
    }

    [Fact]
    public void The_encoding_of_a_put_that_undoes_an_expiry_is_stable()
    {
        var command = new Command(null, [new Change.Put("a", "b", null, "{}"u8.ToArray()) { UndoesExpiry = true }]);

        Assert.Equal("010001100161016200027B7D0000", Convert.ToHexString(CommandCodec.Encode(command).Span));
    }

    [Fact]
    public void The_encoding_of_constraint_changes_and_their_outcomes_is_stable()
    {
        Violation[] violations = [new("#", "x")];
        Change[] changes =
        [
            new Change.Put("a", "b", null, "{}"u8.ToArray(), new(5, IsRelative: true)) { Schema = 7 },
            new Change.Invalid("a", "b", null, 7, violations),
            new ConstraintChange.PutUniqueIndex("a", "b", "n"),
            new ConstraintChange.CheckUniqueIndex("a", "b", 7),
            new ConstraintChange.RemoveUniqueEntries(7),
            new ConstraintChange.PutSchema("a", null, "{}"u8.ToArray()),
            new ConstraintChange.DeleteSchema("a", null),
        ];
        Outcome[] outcomes =
        [
            new Outcome.NotUnique(1, "a", "b"),
            new Outcome.TooManyValues(1, "a"),
            new Outcome.SchemaViolation(1, violations),
            new Outcome.OtherDefinition(),
        ];

        Assert.Equal(
            [
                "010001090161016200027B7D07010105", "0100010A0161016200070101230178", "0100010B0161016200016E", "0100010C016101620007",
                "0100010D00000007", "0100010E0161075F736368656D6100027B7D", "0100010F0161075F736368656D6100",
            ],
            changes.Select(change => Convert.ToHexString(CommandCodec.Encode(new(null, [change])).Span)));
        Assert.Equal(
            ["01090101610162", "010A010161", "010B010101230178", "010C"],
            outcomes.Select(outcome => Convert.ToHexString(OutcomeCodec.Encode(outcome).Span)));
    }

    [Fact]
    public void Encoding_refuses_a_command_with_no_changes_or_with_incompatible_changes()
    {
        Assert.Throws<InvariantBrokenException>(() => CommandCodec.Encode(new(null, [])));
        Assert.Throws<InvariantBrokenException>(() => CommandCodec.Encode(new(null, [
            new Change.Put("a", "b", null, default), new Change.Delete("a", "b", null)])));
        Assert.Throws<InvariantBrokenException>(() => CommandCodec.Encode(new(null, [
            new Change.Put("a", "b", null, default), new Change.PutIndex("a", "i", "c")])));
    }

    [Fact]
    public void Decoding_does_not_copy_document_bodies_out_of_the_payload()
    {
        var payload = CommandCodec.Encode(new(null, [new Change.Put("a", "b", null, "body"u8.ToArray())]));
        var body = Assert.IsType<Change.Put>(CommandCodec.Decode(payload).Changes[0]).Body;
        Assert.True(payload.Span[^4..].Overlaps(body.Span, out var offset) && offset == 0);
    }

    private static IdempotencyKey DrawKey(Random random)
    {
        var fingerprint = DrawBytes(random, 40);
        return new(DrawText(random), DrawText(random), () => fingerprint);
    }

    private static Command DrawCommand(Random random) => new(
        random.Next(2) == 0 ? null : DrawKey(random),
        random.Next(8) switch
        {
            0 => [new Change.PutIndex(DrawText(random), DrawText(random), DrawText(random))],
            1 => [new Change.DeleteIndex(DrawText(random), DrawText(random))],
            2 => [new Change.DeleteAll(DrawText(random), random.Next(2) == 0)],
            3 or 4 => [DrawRuleChange(random)],
            _ => [.. Enumerable.Range(0, random.Next(1, 5)).Select(i => DrawChange(random, i))],
        });

    private static ConstraintChange DrawRuleChange(Random random) => random.Next(5) switch
    {
        0 => new ConstraintChange.PutUniqueIndex(DrawText(random), DrawText(random), DrawText(random)),
        1 => new ConstraintChange.CheckUniqueIndex(DrawText(random), DrawText(random), random.NextInt64()),
        2 => new ConstraintChange.RemoveUniqueEntries(random.NextInt64()),
        3 => new ConstraintChange.PutSchema(DrawText(random), DrawCondition(random), DrawBytes(random, 300)),
        _ => new ConstraintChange.DeleteSchema(DrawText(random), DrawCondition(random)),
    };

    private static Change.Put DrawPut(Random random, string id) => new(DrawText(random), id, DrawCondition(random), DrawBytes(random, 300))
    {
        Expiry = random.Next(2) == 0 ? null : new Expiry(random.NextInt64(), random.Next(2) == 0),
        Schema = random.Next(2) == 0 ? 0 : random.NextInt64(),
        UndoesExpiry = random.Next(4) == 0,
    };

    private static List<Violation> DrawViolations(Random random) =>
        [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => new Violation(DrawText(random), DrawText(random)))];

    private static Change DrawChange(Random random, int number) => random.Next(6) switch
    {
        0 or 3 => DrawPut(random, $"{number}{DrawText(random)}"),
        4 => new Change.Invalid(
            DrawText(random), $"{number}{DrawText(random)}", DrawCondition(random), random.NextInt64(), DrawViolations(random)),
        1 => new Change.Delete(DrawText(random), $"{number}{DrawText(random)}", DrawCondition(random)),
        2 => new Change.RemoveHidden(DrawText(random), $"{number}{DrawText(random)}", DrawPosition(random)),
        _ => new Change.Check(
            DrawText(random), $"{number}{DrawText(random)}", DrawCondition(random) ?? new Condition.Present(), DrawRefusal(random)),
    };

    private static Refusal? DrawRefusal(Random random) => random.Next(4) switch
    {
        0 => null,
        1 => new Refusal.NotFound(),
        2 => new Refusal.PreconditionFailed(),
        _ => new Refusal.PatchFailed(DrawFault(random)),
    };

    private static PatchError DrawFault(Random random) => new((PatchErrorKind)random.Next(9), random.Next(), DrawText(random));

    private static Condition? DrawCondition(Random random) => random.Next(6) switch
    {
        0 => null,
        1 => new Condition.Absent(),
        2 => new Condition.Present(),
        3 => new Condition.Unchanged(null),
        4 => new Condition.Unchanged(DrawPosition(random)),
        _ => new Condition.AtVersion([.. Enumerable.Range(0, random.Next(4)).Select(_ => DrawPosition(random))]),
    };

    private static Outcome DrawOutcome(Random random, bool replay) => random.Next(replay ? 13 : 12) switch
    {
        0 => DrawDone(random),
        1 => new Outcome.PreconditionFailed(random.Next(), random.Next(2) == 0 ? null : DrawPosition(random)),
        2 => new Outcome.NotFound(random.Next()),
        3 => new Outcome.KeyMismatch(),
        4 => new Outcome.PatchFailed(random.Next(), DrawPosition(random), DrawFault(random)),
        5 => new Outcome.Stale(random.Next()),
        6 => new Outcome.TooManyIndexes(),
        7 => new Outcome.KeyForgotten(),
        8 => new Outcome.NotUnique(random.Next(), DrawText(random), DrawText(random)),
        9 => new Outcome.TooManyValues(random.Next(), DrawText(random)),
        10 => new Outcome.SchemaViolation(random.Next(), DrawViolations(random)),
        11 => new Outcome.OtherDefinition(),
        _ => new Outcome.Replayed(DrawPosition(random), DrawOutcome(random, replay: false)),
    };

    private static Outcome.Done DrawDone(Random random)
    {
        var count = random.Next(1, 4);
        return new(
            [.. Enumerable.Range(0, count).Select(_ => (ChangeResult)random.Next(4))],
            [.. Enumerable.Range(0, count).Select(_ => DrawText(random))]);
    }

    private static Position DrawPosition(Random random) =>
        new(new(random.NextInt64(1L << random.Next(1, 63))), random.NextInt64(1L << random.Next(1, 63)));

    private static string DrawText(Random random) =>
        string.Concat(Enumerable.Range(0, random.Next(12)).Select(_ => new Rune(random.Next(3) == 0 ? 0x1F600 : random.Next(0x20, 0x400)).ToString()));

    private static byte[] DrawBytes(Random random, int most)
    {
        var bytes = new byte[random.Next(most)];
        random.NextBytes(bytes);
        return bytes;
    }

    private static string Describe(Command command) =>
        $"{command.Key?.Owner}|{command.Key?.Value}|{Convert.ToHexString((command.Key?.Fingerprint ?? default).Span)}|{command.Key is null}|"
        + string.Join(';', command.Changes.Select(c =>
            $"{c with { Condition = null }}|{Describe(c.Condition)}|{DescribeContent(c)}"));

    private static string DescribeContent(Change change) => change switch
    {
        Change.Put put => Convert.ToHexString(put.Body.Span),
        ConstraintChange.PutSchema schema => Convert.ToHexString(schema.Body.Span),
        Change.Invalid invalid => string.Join(',', invalid.Violations),
        _ => "",
    };

    private static string Describe(Condition? condition) =>
        condition is Condition.AtVersion at ? string.Join(',', at.Versions) : condition?.ToString() ?? "none";

    private static string Describe(Outcome outcome) => outcome switch
    {
        Outcome.Done done => $"{string.Join(',', done.Results)}|{string.Join(',', done.Ids)}",
        Outcome.Replayed replayed => $"{replayed.At}: {Describe(replayed.First)}",
        Outcome.SchemaViolation refused => $"{refused.Change}|{string.Join(',', refused.Violations)}",
        _ => outcome.ToString(),
    };
}
