import { buildImages } from "../../../cli/images/build";
import { catalogue } from "../../../cli/images/catalogue";

/** The edge's image. It is built only if set-up's is out of date. */
export async function buildEdgeImage(): Promise<string> {
  const { edge = "" } = await buildImages(
    catalogue.filter(({ name }) => name === "edge"),
    () => {},
  );
  return edge;
}
