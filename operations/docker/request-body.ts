/**
 * Arguments for dockerode's create calls. By default it also copies the body into the URL, which truncates long bodies
 * and exposes secrets. These two keys keep the body and the query apart.
 */
export function requestBody<T extends object>(body: T, query: Record<string, string> = {}): T {
  return { _body: body, _query: query } as unknown as T;
}
