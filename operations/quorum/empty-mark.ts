/** A core machine that has this file erases its data disk when it is deleted, so its replacement starts empty. */
export const emptyMark = "/disk/ssd/come-back-empty";
