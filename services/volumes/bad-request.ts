/** An invalid request. Nothing was changed, and retrying does not help. */
export class BadRequest extends Error {
  constructor(message: string) {
    super(message);
    this.name = "BadRequest";
  }
}
