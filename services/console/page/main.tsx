import { render } from "preact";
import { Layout } from "./layout";

render(<Layout />, document.body);
