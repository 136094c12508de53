using Garnet;
using Garnet.server;

// The only argument is the address to listen on. The options are those of a local cluster's lease server (LocalRedis).
using var server = new GarnetServer(new GarnetServerOptions
{
    EndPoints = [IPEndPoint.Parse(args[0])],
    EnableLua = true,
    LuaTransactionMode = true,
    LuaOptions = new(),
    DeviceFactoryCreator = new Tsavorite.core.NullNamedDeviceFactoryCreator(),
    QuietMode = true,
});
server.Start();
Thread.Sleep(Timeout.Infinite);
