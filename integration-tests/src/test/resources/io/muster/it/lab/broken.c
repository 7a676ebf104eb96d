#error planted for PreloadIT
