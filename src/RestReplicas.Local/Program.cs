using RestReplicas.Local;

return args switch
{
    [LocalReplica.Argument] => ServerCommand.RunLocalReplica(),
    [ServerCommand.Serve, ..] => ServerCommand.Run(args),
    _ => CommandLine.Run(args),
};
