import type { Segment } from "./segments";

/** Renders log segments as text nodes. */
export function StyledText({ segments }: { segments: readonly Segment[] }) {
  return segments.map(({ text, classes, isMatch }, index) => {
    if (isMatch) return <mark key={index}>{text}</mark>;
    return classes ? (
      <span key={index} class={classes}>
        {text}
      </span>
    ) : (
      text
    );
  });
}
