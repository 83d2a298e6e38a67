import type { Socket } from "node:net";

interface Client {
  total: number;
  /** Oldest first. */
  amounts: Map<Socket, number>;
}

/**
 * Shares a limited server resource, such as connections or bytes, between client addresses. One address may use all of
 * it, because a proxy is one address for many clients. When it runs out, the heaviest address loses connections.
 */
export class FairShare {
  private readonly clients = new Map<string, Client>();
  /** A closed socket no longer reports its address. */
  private readonly addresses = new WeakMap<Socket, string>();
  private total = 0;

  /** @param choose picks which of an address's connections to close; they are listed oldest first */
  constructor(
    private readonly capacity: number,
    private readonly choose: (amounts: ReadonlyMap<Socket, number>) => Socket | undefined,
  ) {}

  /** Records a connection's usage until it closes, then closes connections, possibly this one, to meet the limit. */
  hold(socket: Socket, amount: number): void {
    if (socket.destroyed) return;
    if (!this.addresses.has(socket)) {
      this.addresses.set(socket, socket.remoteAddress ?? "");
      socket.once("close", () => this.record(socket, 0));
    }
    // Cap the amount so that a single large response can always be served.
    this.record(socket, Math.min(amount, Math.ceil(this.capacity / 2)));
    while (this.total > this.capacity) {
      const heaviest = [...this.clients.values()].reduce((a, b) => (b.total > a.total ? b : a));
      const victim = this.choose(heaviest.amounts);
      if (!victim) return;
      this.record(victim.destroy(), 0);
    }
  }

  private record(socket: Socket, amount: number): void {
    const address = this.addresses.get(socket) ?? "";
    const client = this.clients.get(address) ?? { total: 0, amounts: new Map<Socket, number>() };
    const delta = amount - (client.amounts.get(socket) ?? 0);
    client.total += delta;
    this.total += delta;
    if (amount > 0) client.amounts.set(socket, amount);
    else client.amounts.delete(socket);
    if (client.total > 0) this.clients.set(address, client);
    else this.clients.delete(address);
  }
}
