/** The bundler inlines these files as strings. */
declare module "*.css" {
  const text: string;
  export default text;
}
declare module "*.html" {
  const text: string;
  export default text;
}
declare module "*.svg" {
  const text: string;
  export default text;
}
/** A bundled browser script: see cli/images/bundle.ts. */
declare module "*?browser" {
  const text: string;
  export default text;
}
