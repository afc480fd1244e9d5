export interface Client {
  name: string;
  address: string;
  /** The source address that the client uses if the service would reject the client's own address. */
  source?: string;
  /** An additional host name for the client, which the service accepts. */
  alias?: string;
}
