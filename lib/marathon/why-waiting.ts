export { shortMessage } from "../verdict/reasons";
export { currentFailure, currentHistory, upOf } from "./services";
