/** Azure's largest managed disk, in GB. */
export const maxSizeGb = 32_767;
