using Bookshop;

var node = new Uri(args[0]);
await NSwagBookshop.Run(node);
await KiotaBookshop.Run(node);
Console.WriteLine("The bookshop is in order.");
