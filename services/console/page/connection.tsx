import { call } from "./api";
import { useConnection, useTable } from "./live";

/** Warns when the page is no longer live. */
export function Connection() {
  const connection = useConnection();
  return (
    <p class="connection" role="status">
      {connection === "lost" && "Connection lost. This page is out of date. Reconnecting…"}
      {connection === "logged out" && (
        <>
          Your session has expired. This page is out of date.{" "}
          {/* A new tab preserves unsaved input. This page then reconnects by itself. */}
          <a href="/_drover/login" target="_blank" rel="noreferrer">
            Log in again
          </a>
        </>
      )}
    </p>
  );
}

export function LogOut() {
  const user = useTable("user")?.get("");
  const logOut = async () => {
    await call("DELETE", "/_drover/session");
    location.reload();
  };
  return (
    <>
      {user?.mayChange === false && <span class="chip">read-only</span>}
      <button type="button" onClick={logOut}>
        Log out
      </button>
    </>
  );
}
